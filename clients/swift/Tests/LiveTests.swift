import Foundation
import Testing

@testable import Muster

@MainActor
struct LiveTests {
  @Test func aReaderHearsThatAChangeWasUndoneBeforeItWasPublished() async {
    let client = MusterClient(url: URL(string: "ws://127.0.0.1:1/v1/ws")!) { "" }
    var source = "ready"
    let live = Live(client.engine) { (source, .local) }
    source = "loading"
    client.engine.views.changed()
    var values = live.values.makeAsyncIterator()
    source = "ready"
    await Task {}.value  // it runs after the task that publishes
    #expect(await values.next() == "ready")
  }
}
