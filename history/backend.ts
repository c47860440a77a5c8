/** What the history test needs of a set of hosts. sim/cluster/history/ simulates them, and e2e/history/ has real ones. */
import type { Clock } from '../lib/clock.js';

/** The folders of every host. The first is on its own disk, and the second is one network file system for all. */
export const [HOST_ROOT, SHARED_ROOT] = ['/srv', '/mnt/shared'];
/** Where the operator works, on the first host. */
export const PROJECT_ROOT = `${HOST_ROOT}/project`;
export const BACKUP_TARGET = 'vault';

/** e2e/history/README.md says what the app does. */
export interface Images {
  readonly app: string;
  /** The program of `app`, with its code in CODE_FOLDER and the VOLUME instructions of SITE_VOLUMES. */
  readonly site: string;
  /** The program of `app`, under the name of a clustered store. */
  readonly store: string;
  /** The program of `app`, under a name that the product takes for Redis. */
  readonly memoryStore: string;
  readonly postgres: string;
  /** The same as `postgres`, under a name that the product does not know. */
  readonly customPostgres: string;
  readonly redis: string;
}

export const CODE_FOLDER = '/var/www/html';
export const SITE_VOLUMES = ['/tmp', CODE_FOLDER];

/** `Images.app` and `Images.site` name the tag 1. Both have all tags up to this. */
export const APP_VERSIONS = 3;

export const withVersion = (image: string, version: number): string => image.replace(/\d+$/, String(version));
export const getImageVersion = (image: string): number => Number(/:(\d+)$/.exec(image)?.[1] ?? 1);

/** The app under a tag that moves. No host has it from the start. */
export const MOVING_IMAGE = 'registry.test/acme/app:stable';

export const getAppVersion = ({ image, env }: ContainerRun): number => Number(env['VERSION'] ?? getImageVersion(image));

export const listLaterVersions = (image: string): { name: string; version: number }[] =>
  Array.from({ length: APP_VERSIONS - 1 }, (_, index) => ({
    name: withVersion(image, index + 2),
    version: index + 2,
  }));

export interface Topology {
  /** h1, h2 and so on. */
  readonly hosts: readonly string[];
  /** The first hosts are managers. */
  readonly managers: number;
  /** The hosts begin with the previous release. The command `upgrade` gives one host this release. */
  readonly isOutdated?: boolean;
}

export interface Invocation {
  /** It runs in PROJECT_ROOT of this host. */
  readonly host: string;
  /** Without "swarm". */
  readonly args: readonly string[];
  /** Written to PROJECT_ROOT first, by their names. */
  readonly files: Readonly<Record<string, string>>;
  /** The answer to every question, on standard input. No stream is a terminal. */
  readonly answer: 'y' | 'n';
  /** Gets both streams at once, since a command takes effect before it ends. */
  readonly onOutput: (text: string) => void;
  /** The operator presses Ctrl-C after this many milliseconds. */
  readonly timeout: number;
}

/** `unknown`: the command was interrupted, or lost its manager. A command that has `failed` may have had effects too. */
export type Outcome = 'ok' | 'failed' | 'unknown';

/** A route with `tls=none` on port 80, or a published port. */
export type SiteAddress = { readonly hostname: string } | { readonly port: number };

export type SiteRequest =
  | { readonly type: 'add'; readonly number: number }
  | { readonly type: 'read' }
  /** Runs the integrity check of the site's database. */
  | { readonly type: 'check' };

export interface SiteResponse {
  /** `unknown`: the request was sent, and no answer came. */
  readonly outcome: Outcome;
  /** The HTTP status, or 0 without an answer. */
  readonly status: number;
  /** Why it is not `ok`, for people. */
  readonly error?: string;
  /** The `id` of the container that has the data: the database, or the app with SQLite. Unset for a clustered store. */
  readonly server?: string;
  /** Of a read: bit N is set if the site has the number N. */
  readonly numbers?: bigint;
  /** Of a check that has run: what is wrong with the database, or "". */
  readonly damage?: string;
  /** Of a stateless site: the version of the code that has answered, and that of its container's image. */
  readonly version?: number;
  readonly imageVersion?: number;
}

export const FAULT_TYPES = [
  /** The host reaches no other host. Its own visitors and the network file system still reach it. */
  'cut',
  /** SIGSTOP, and SIGCONT at the end. Containers run on. */
  'stall-daemon',
  'stall-engine',
  /** SIGKILL, and a start at the end. */
  'kill-daemon',
  'kill-engine',
  /** SIGKILL for one container of a stack. */
  'kill-container',
  /** All processes end, and the disk loses what was not synced. The host boots at the end. */
  'power-loss',
] as const;

export interface Fault {
  /**
   * `full-disk`: other files fill the disk to 93% if `choice` is 0, and else an app writes until it fails. Only the
   * simulator has it.
   */
  readonly type: (typeof FAULT_TYPES)[number] | 'full-disk';
  readonly host: string;
  /** Chooses the container, modulo their number. */
  readonly choice: number;
}

/** A write that has met a full disk. */
export interface FailedWrite {
  readonly at: number;
  readonly host: string;
  /** The part of the disk that default backups had then. */
  readonly backupShare: number;
}

export interface RunMount {
  /** The name of the volume, or the path of a bind mount, as the engine has it. */
  readonly source: string;
  readonly target: string;
  readonly isReadOnly: boolean;
  /**
   * Where the files really are, without symbolic links, and after the options of a volume: "h1:volume/NAME",
   * "h1:volume/NAME/SUBPATH", "h1:tmpfs/NAME", "h1:/srv/db", or "shared:/db" for /mnt/shared/db of any host.
   */
  readonly directory: string;
}

/** A container of a service from its start to its end, as its engine reports it. */
export interface ContainerRun {
  /** Unique among all hosts. */
  readonly id: string;
  readonly host: string;
  /** With the stack's name, as in "shop_db". */
  readonly service: string;
  readonly image: string;
  /** The entrypoint and the arguments. Empty if they are those of the image. */
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly mounts: readonly RunMount[];
  /** By `Backend.clock.now()`. */
  readonly start: number;
  /** Unset while it runs. */
  readonly end?: number;
  readonly exitCode?: number;
}

export interface Registry {
  /** Lets MOVING_IMAGE name the image of the app that has these variables. */
  publish(variables: Readonly<Record<string, string>>): void;
}

/** A run of the command that the leader starts for a commit. Its output is the log of `swarm stack follow`. */
export interface CommitDeploy {
  readonly commit: string;
  readonly host: string;
  readonly start: number;
  /** Unset while it runs. */
  readonly end?: number;
  readonly outcome: Outcome;
  readonly chunks: readonly { readonly at: number; readonly text: string }[];
  /** The flags of `stack deploy` for what was approved, and for what it asks. */
  readonly acceptedFlags: readonly string[];
  readonly missingFlags: readonly string[];
}

export interface GitRepository {
  readonly url: string;
  /** Gives its one branch a commit with these files, and returns the id. */
  push(files: Readonly<Record<string, string>>): string;
  /** Returns all so far, oldest first. */
  listDeploys(): readonly CommitDeploy[];
}

/** It begins with a swarm of all hosts, and the images on every host. */
export interface Backend {
  readonly clock: Clock;
  readonly images: Images;
  /** Whether a volume can have `type: nfs`, whose device ":/db" is /mnt/shared/db. */
  readonly hasNfs: boolean;
  /** Whether its engines can mount the `subpath` of a volume. */
  readonly hasSubpaths: boolean;
  /** Whether `swarm node reboot` works. */
  readonly canReboot: boolean;
  /** No seed can then afford a mistake that is noticed hours later. */
  readonly hasRealTime?: boolean;
  /** Without these, no image updates itself, and the operator deploys by hand. */
  readonly registry?: Registry;
  readonly repository?: GitRepository;

  /** Those of the fault `full-disk`. */
  readonly failedWrites?: readonly FailedWrite[];

  getAddress(host: string): string;
  /** As `mkdir -p`, with write access for all. */
  createFolder(host: string, path: string): Promise<void>;
  /** As `ln -s`. */
  createLink(host: string, target: string, path: string): Promise<void>;
  /** Gives the swarm of the first host the target BACKUP_TARGET. A new swarm gets the same place again. */
  addBackupTarget(): Promise<void>;

  /** Runs `swarm`. On a host that is off, it fails. */
  run(invocation: Invocation): Promise<Outcome>;
  /** Sends one request on a new connection to the host's address, and gives up after 75 s. Never rejects. */
  send(host: string, site: SiteAddress, request: SiteRequest): Promise<SiteResponse>;
  /** Begins a fault, and returns the function that ends it. Faults overlap in any way, also on one host. */
  inject(fault: Fault): Promise<() => Promise<void>>;
  /** Returns all runs so far, also those of containers that are removed. */
  listRuns(): Promise<ContainerRun[]>;
}

/** Creates the hosts, calls `play`, and removes them again. `seed` is for the choices of a simulation. */
export type WithBackend = <Result>(
  topology: Topology,
  seed: number,
  play: (backend: Backend) => Promise<Result>,
) => Promise<Result>;
