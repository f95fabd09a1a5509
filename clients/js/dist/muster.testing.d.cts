export interface NodeOptions {
  /** The program to run. Default: the variable TEST_MUSTER_BINARY, or else `muster` on the PATH. */
  binary?: string;
  /**
   * More flags for `muster serve --dev`, such as `["--bots", "helper"]`. From a `--config` file, the node takes only
   * the settings that describe your app, and no keys, directories, buckets or receivers.
   */
  flags?: string[];
}
export interface TestNode {
  /** Returns a new, empty app (tenant). Apps share no users or rooms, so give each test its own. */
  createApp(): TestApp;
  /** Stops the node, which deletes its data. */
  stop(): Promise<void>;
}
export interface TestApp {
  name: string;
  /** Returns the options for a user's `new Muster(…)`. The claims are added to the token. */
  client(user: string, claims?: object): {
    url: string;
    token: string;
    storagePrefix: string;
    WebSocket?: typeof WebSocket;
  };
  /** The options for `new Backend(…)`. */
  backend: {
    urls: string[];
    key: string;
    app: string;
  };
}
/** Starts a node on free ports with a temporary data directory, and resolves when it is ready. */
export declare function startNode(options?: NodeOptions): Promise<TestNode>;