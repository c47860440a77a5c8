/** What a command can ask of the installer on a host. Everything travels as JSON, and archives in base64. */
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import type { Release } from '../release.js';
import type { SwarmView } from '../view.js';

export interface Survey {
  /** The builds whose files are on the host. */
  builds: string[];
  /** Whether the state directory belongs to a node of some swarm. */
  hasIdentity: boolean;
  /** Why the installer cannot replace the daemon. */
  obstacle?: string;
  /** The free space where the programs are, and where the daemon's state is. */
  room: Record<'programs' | 'state', { folder: string; bytes: number }>;
  /** What ran before an upgrade that has neither been finished nor undone. */
  upgradingFrom?: Release;
}

export interface Restart {
  /** With autolock: unlocks a manager right after its start, even if the command has lost its connection by then. */
  unlockKey: string;
}

export interface Switch extends Restart {
  from: Release;
  to: string;
  /** Whether to start `from` again at once, if `to` does not start. */
  mayGoBack: boolean;
}

export interface Installer {
  /** Asks the daemon. Undefined if none answers. */
  status(): Promise<LocalStatus | undefined>;
  /** Asks the host's manager. */
  view(): Promise<SwarmView>;
  /** Unlocks the host's manager. */
  unlock(request: Restart): Promise<void>;
  /** Changes nothing. */
  survey(): Promise<Survey>;
  /** Returns the package of a build that the host has. */
  pack(build: string): Promise<string>;
  /** Puts a package beside the others, and checks that its programs start. Returns its build. */
  unpack(archive: string): Promise<string>;
  /** Restarts the daemon with another build. `swarm` on the host stays as it is. Returns why it has failed, or "". */
  switchTo(request: Switch): Promise<string>;
  /** Undoes `switchTo`. */
  goBack(request: Restart): Promise<void>;
  /** Makes a build the host's `swarm` and `swarmd`. Returns the folder of the two. */
  adopt(build: string): Promise<string>;
  /** Forgets what ran before `switchTo`. */
  finish(): Promise<void>;
}

export interface Request {
  /** The control socket of the host's daemon. */
  socket: string;
  /** For `unpack`: the Node.js that the version gets, as a file on the host. Undefined: it uses the host's own. */
  runtime: string | undefined;
  method: keyof Installer;
  argument: unknown;
}

export type Answer = { value: unknown } | { error: string };
