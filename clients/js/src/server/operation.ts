/** An operation with the arguments for its path. */
export interface Call {
  method: string;
  path: string;
  args?: (string | number)[];
  /** The fields of the request that go into the URL. */
  query?: string[];
  /** The other fields are its body. */
  body?: boolean;
  /** A client id makes it happen once. */
  id?: boolean;
  /** It takes a client id in the URL. */
  queryId?: boolean;
  /** It may be made in a user's name. */
  asUser?: boolean;
  /** A second one would be done, too. */
  once?: boolean;
  /** Its answer is no JSON, and may take long. */
  stream?: boolean;
}

export interface CallOptions {
  /** Aborts the call, which then rejects with the signal's reason. The request may still have been applied. */
  signal?: AbortSignal;
  /** Replaces the generated idempotency key of a write without a body, such as `quitRoom`. Other calls reject it. */
  client_id?: string;
}
