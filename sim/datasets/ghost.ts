/** What has really happened to the data, and what the user has accepted. It uses none of the product's code. */
import type { Directories } from './scopes.js';

export class Violation extends Error {
  readonly rule: string;

  constructor(rule: string, message: string) {
    super(message);
    this.rule = rule;
  }
}

export interface Ghost {
  /** Have a confirmed write that no user has given up. */
  owed: Directories;
  /** The managers were restored, and the directory's node has not reported since. */
  forgotten: Directories;
  /** Any task has changed a file. */
  changed: Directories;
  /** A ready task has had them. A node cannot tell which task of an epoch has changed a file. */
  served: Directories;
  /** Those of `served` for which the managers have no later consent. */
  exposed: Directories;
}

export const FIRST_GHOST: Ghost = { owed: 0, forgotten: 0, changed: 0, served: 0, exposed: 0 };

export const formatGhost = ({ owed, forgotten, changed, served, exposed }: Ghost): string =>
  String.fromCharCode(owed, forgotten, changed, served, exposed);

export const giveUp = (ghost: Ghost, left: Directories): Ghost => ({
  ...ghost,
  owed: ghost.owed & ~left,
  exposed: ghost.exposed & ~left,
});

/** A restore also loses consents, so the managers may ask for them again. */
export const forget = (ghost: Ghost, all: Directories): Ghost => ({
  ...ghost,
  forgotten: all,
  exposed: ghost.served,
});

/** Returns the confirmed writes that a task with these directories would not find. */
export const findMissing = ({ owed }: Ghost, mounted: Directories, excused: Directories): Directories =>
  owed & ~mounted & ~excused;

export const isHoldJustified = ({ changed, exposed }: Ghost, mounted: Directories): boolean =>
  (changed & exposed & ~mounted) !== 0;
