export interface Cluster {
  /** `host:port` of each node, as clients for Kafka take them. */
  readonly bootstrapServers: string[];
  /** Of the nodes' data and logs. */
  readonly directory: string;
  /**
   * With `secure: true`, the options of `tls.connect`. They have the certificate of the user admin,
   * unless the cluster has `chaos`.
   */
  readonly ssl?: { ca: string; cert?: string; key?: string };
  /** With both `secure` and `chaos`, the password of the user admin, as KafkaJS takes it. */
  readonly sasl?: { mechanism: 'plain'; username: string; password: string };
  /**
   * With `secure: true`, admin's settings for Java's clients and for `--command-config`; the files
   * for other clients lie beside it.
   */
  readonly commandConfig?: string;
  /** With `schemaRegistry: true`, the URL of the schema registry on the first node. */
  readonly schemaRegistryUrl?: string;
  /** Its URLs on up to three nodes, for clients that can fail over. */
  readonly schemaRegistryUrls?: string[];
  /** Failures for its clients, if it was started with `chaos: true`. */
  readonly chaos: Chaos;
  /** Ends it. */
  down(): Promise<void>;
}

/** Has the clients of a cluster meet failures. What is refused rejects with the reason. */
export interface Chaos {
  /**
   * Breaks what `rule` says, as `produce topic=orders -> NOT_ENOUGH_REPLICAS x3`. It ends with
   * `remove`, or with the cluster.
   */
  add(rule: string): Promise<Rule>;
  /** Has something happen once, as `'kill', 'leader:orders/0'`. */
  do(event: string, target: string): Promise<void>;
  /** With `+7d`, all that exists now is as old as if seven days had passed. */
  clock(jump: string): Promise<void>;
}

export interface Rule {
  /** How many requests it struck; it may have ended. */
  struck(): Promise<number>;
  /** Ends it, unless it has ended. */
  remove(): Promise<void>;
}

/**
 * Starts a cluster with its data in memory, on ports of its own. It ends with `down`; if this
 * process is killed, with that. With `chaos`, its clients meet the failures that it is asked for.
 * With `secure`, it encrypts, and lets only clients in that have its `ssl` and `sasl`.
 * With `schemaRegistry`, it serves a schema registry at `schemaRegistryUrl`.
 */
export function cluster(options?: {
  nodes?: number;
  chaos?: boolean;
  secure?: boolean;
  schemaRegistry?: boolean;
}): Promise<Cluster>;

export type ValuesByName = Readonly<Record<string, string>> | ReadonlyMap<string, string>;

/**
 * Each option but `signal` is the flag of the same name in `quorate chaos sweep --help`. `topics`,
 * `services` and `dependencies` repeat their flag for each entry.
 */
export interface SweepOptions {
  /** A TOML file with options; the options given here take precedence. */
  config?: string;
  /** The shell command of each of the application's processes. */
  services?: ValuesByName;
  /** The `HOST:PORT` of each database or service that the application reaches at `{NAME}`. */
  dependencies?: ValuesByName;
  /** The topics to create, each `NAME` or `NAME:PARTITIONS`. */
  topics?: readonly string[];
  /** Serves a schema registry at `$SCHEMA_REGISTRY_URL`. */
  schemaRegistry?: boolean;
  /** The topic that the application reads, or `TOPIC=FILE`. */
  input?: string;
  /** A shell command that feeds input `{n}`, whose value is on its standard input. */
  inputCommand?: string;
  /** The format of the lines of the input file. */
  inputFormat?: 'text' | 'base64' | 'records';
  /** Where an input holds its id: `key`, `header:NAME` or a command. */
  inputId?: string;
  /** The schema file that encodes the JSON lines of the input file; implies `schemaRegistry`. */
  inputSchema?: string;
  /** The topic that it writes results to; `A+B` means either topic, and `A,B` both. */
  results?: string;
  /** A shell command that prints the input key of each stored result. */
  resultsCommand?: string;
  /** How a result names its input: `key`, `header:NAME` or a command. */
  match?: string;
  /** The results per input: one, or as many as without faults (`baseline`). */
  expect?: 'one' | 'baseline';
  /** A shell command that checks an invariant after `{n}` inputs. */
  verifyCommand?: string;
  /** The seconds that a slow application may need for a result. */
  stallTimeout?: number;
  /** A second result of an input is no finding. */
  allowDuplicates?: boolean;
  /** A consumer may pass although its results are not compared with its inputs. */
  noResults?: boolean;
  /** Also sends unusual inputs, such as a tombstone. */
  poison?: boolean;
  /** The number of inputs at which failures are injected. */
  inputs?: number;
  /** One injection point, or one failure there: `commit orders:5, kill`. */
  only?: string;
  /** The time limit. */
  minutes?: number;
  /** The number of parallel runs. */
  jobs?: number;
  /** A shell command to run before each run. */
  setup?: string;
  /** The file of accepted findings. */
  accept?: string;
  /** The file to write an HTML report to. */
  report?: string;
  /** The seconds for which an application without `input` is watched. */
  watch?: number;
  /** Stops the sweep, which rejects with the signal's reason. Pass the test's `t.signal`. */
  signal?: AbortSignal;
}

/**
 * Injects failures at the requests of `application`, an argv list, and resolves to the report.
 * Findings reject with an `AssertionError` that has the report. A sweep that could not run or check
 * everything rejects with an `Error` that has the exit code, the report and standard error.
 */
export function sweep(application: readonly string[], options?: SweepOptions): Promise<string>;
/** Sweeps the application that `services` or `config` describes. */
export function sweep(
  options: SweepOptions & ({ services: ValuesByName } | { config: string }),
): Promise<string>;
