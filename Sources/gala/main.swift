import GalaServer

await runGala()
