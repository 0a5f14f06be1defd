import Domain
import GalactlCommands

await runGalactl(capabilities: Capabilities.all)
