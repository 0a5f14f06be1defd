import Domain
import GalactlKit

await runGalactl(capabilities: Capabilities.all)
