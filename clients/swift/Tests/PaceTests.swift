import Testing

@testable import Muster

/// Tests the order in which commands wait for the rate limit.
@MainActor
@Suite(.timeLimit(.minutes(2)))
struct PaceTests {
  @Test func aBurstOfReadsDelaysNoMessage() async throws {
    let network = FakeNetwork()
    network.limits = ["commands": ["interval_us": 50_000, "burst": 50]]
    let client = network.makeClient()
    client.connect(user: "kim")
    try await client.waitUntilConnected()
    for number in 0..<500 { client.markRead("team:\(number)", upTo: 1) }
    client.send(SendRequest(text: "hello").with { $0.room = "team:499" })
    try await wait { !network.sent("send").isEmpty }
    let readsAhead = network.commands.prefix { $0.method != "send" }.count { $0.method == "read" }
    #expect((1..<250).contains(readsAhead))
    client.close()
  }
}
