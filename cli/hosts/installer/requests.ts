/**
 * The protocol between the CLI and the installer, a program that the CLI uploads to a host in order to install or
 * upgrade swarm-ts there. All messages are JSON, with archives in base64. A "build" is an exact version of swarm-ts,
 * and a `Release` is a build with its feature level.
 */
import type { LocalStatus } from '../../../proto/gen/swarm/v1/LocalStatus.js';
import type { Release } from '../release.js';
import type { SwarmView } from '../view.js';

/** What the installer has found out about swarm-ts on its host. */
export interface InstallationSurvey {
  /** The builds whose files are on the host. */
  builds: string[];
  /** Whether swarmd's state directory has a node identity, that is, the host is a node of some swarm. */
  hasIdentity: boolean;
  /** The reason why the installer cannot replace the daemon. Undefined if it can. */
  obstacle?: string;
  /** The free disk space for the programs, and for the daemon's state. */
  room: Record<'programs' | 'state', { folder: string; bytes: number }>;
  /** The release that ran before an upgrade that has been neither finished nor rolled back. */
  upgradingFrom?: Release;
}

export interface RestartRequest {
  /**
   * The unlock key of a swarm with autolock, or else "". The installer unlocks a manager right after its start, even if
   * the command has lost its connection by then.
   */
  unlockKey: string;
}

export interface SwitchBuildRequest extends RestartRequest {
  from: Release;
  to: string;
  /** Whether to roll back to `from` at once if the build `to` does not start. */
  mayGoBack: boolean;
}

export interface Installer {
  /** Returns the daemon's status, or undefined if no daemon responds. */
  status(): Promise<LocalStatus | undefined>;
  /** Returns the swarm as the host's manager sees it. */
  view(): Promise<SwarmView>;
  /** Unlocks the host's manager. */
  unlock(request: RestartRequest): Promise<void>;
  /** Describes the host's installation. Changes nothing. */
  survey(): Promise<InstallationSurvey>;
  /** Returns the package of a build that the host has. */
  pack(build: string): Promise<string>;
  /** Unpacks a package next to the existing builds, and checks that its programs start. Returns the package's build. */
  unpack(archive: string): Promise<string>;
  /**
   * Restarts the daemon with another build. The host's `swarm` command is not changed. Returns the error message, or ""
   * on success.
   */
  switchTo(request: SwitchBuildRequest): Promise<string>;
  /** Undoes `switchTo`. */
  goBack(request: RestartRequest): Promise<void>;
  /** Points the host's `swarm` and `swarmd` commands to a build. Returns the folder that contains both commands. */
  adopt(build: string): Promise<string>;
  /** Deletes the record of what ran before `switchTo`, which ends the upgrade. */
  finish(): Promise<void>;
}

export interface InstallerRequest {
  /** The control socket of the host's daemon. */
  socket: string;
  /**
   * For `unpack`: the path on the host of the Node.js for the new build. Undefined if the build uses the host's own
   * Node.js.
   */
  runtime: string | undefined;
  method: keyof Installer;
  argument: unknown;
}

export type InstallerResponse = { value: unknown } | { error: string };
