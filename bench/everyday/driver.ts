import type { ShellResult } from './host-shell.js';

/** Without `seconds`, the time is that until the promise resolves. */
export type DriverResult = Partial<ShellResult>;

/**
 * One way to bring a shop to the state that it expects. An interface lacks the methods for which it has no means. A
 * method resolves when the interface reports the end, or at once if it reports none.
 */
export interface Driver {
  create(): Promise<DriverResult>;
  deploy(): Promise<DriverResult>;
  deployUnchanged(): Promise<DriverResult>;
  rollBack(): Promise<DriverResult>;
  scale(): Promise<DriverResult>;
  showStatus(): Promise<DriverResult>;
  readLogs(): Promise<DriverResult>;
  /** Deploys the site's first commit. */
  follow?(): Promise<DriverResult>;
  deployCommit?(): Promise<DriverResult>;
  backUp?(): Promise<DriverResult>;
  restore?(): Promise<DriverResult>;
  /** Outputs the marker of the last backup. */
  extract?(): Promise<DriverResult>;
  upgrade(): Promise<DriverResult>;
  upgradeAfterRehearsal?(): Promise<DriverResult>;
  /** From the worker to the manager. */
  move?(): Promise<DriverResult>;
  drain(): Promise<DriverResult>;
  remove?(): Promise<DriverResult>;
}
