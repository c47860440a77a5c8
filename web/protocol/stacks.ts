/**
 * The web UI's data about stacks and their revisions. The status of a stack's services is in the cluster summary
 * (picture.ts).
 */
import type { WayBack } from '../../proto/gen/swarm/v1/WayBack.js';
import type { VariableUsage } from '../../model/variables/usage.js';
import type { SettingDifference } from '../../model/words/differences.js';
import type { StackRevision } from '../../proto/types.js';
import type { GitCommitSummary } from './follows.js';
import type { CallSignature, EmptyRequest } from './messages.js';

/** A service of a stack, with its dependencies and the objects that it uses. */
export interface StackMemberSummary {
  name: string;
  waitsFor: { service: string; condition: 'started' | 'healthy' | 'completed' }[];
  /** Network ids. The call `networks` has their names, but needs a quorum of the managers. */
  networks: string[];
  /** The engine's local networks, such as "host". */
  engineNetworks: string[];
  /** `isTracked`: the managers have a volume record with this name. */
  volumes: { name: string; isTracked: boolean }[];
  secrets: string[];
  configs: string[];
}

/** `restores` is the number of the revision that a rollback has returned to. */
export interface StackRevisionSummary extends Pick<StackRevision, 'number' | 'name' | 'restores' | 'author'> {
  cause: StackRevision['cause'] | 'removed';
  /** `faulty`: the revision succeeded, but went wrong later. */
  state: StackRevision['state'] | 'faulty';
  /** Why the revision has failed or is faulty, or what has superseded it. */
  message: string;
  createdAt: string;
  /** "" if the revision has not ended. */
  endedAt: string;
  isUnderWay: boolean;
  /** Set if the revision was deployed from a git checkout. */
  commit?: GitCommitSummary;
}

export interface StackServiceChange {
  verb: 'create' | 'update' | 'remove';
  name: string;
}

export interface StackDeployProgress {
  revision: StackRevisionSummary;
  /** The services that the revision changes. Empty once a later revision has changed them again. */
  services: ServiceProgress[];
  /** The number of the revision that rolls this one back after a failure. 0 if there is none. */
  rollback: number;
  /** Why the other fields may be out of date. "" if they are current. */
  obstacle: string;
  warnings: string[];
  /** While the first start of an upgrade takes long: what it waits for, and the task's latest log lines. */
  log?: string[];
  /** Set once the revision has failed. */
  failure?: DeployFailureDetails;
}

export interface DeployFailureDetails {
  /** The last log lines of one task for each failed service. */
  tasks: { name: string; lines: string[] }[];
  /** Sentences that say which services still serve their old version, and which are down. */
  serving: string[];
  /** The last good revision, if a rollback to it would undo this one. Otherwise 0. */
  goodRevision: number;
  /** The backup set that undoes a failed app upgrade, as `swarm status` offers it. */
  upgradeRestore?: WayBack;
}

export interface ServiceProgress {
  name: string;
  phase: 'queued' | 'waiting' | 'awaits_promotion' | 'done' | 'failed';
  /** Such as "2 out of 3 tasks". */
  text: string;
  /** The completed fraction, from 0 to 1. */
  share: number;
  /** What the service is waiting for, or why it has failed. */
  remarks: string[];
}

export interface StackSecretSummary {
  kind: 'secret' | 'config';
  name: string;
  /** The names of the stack's services that use it. */
  users: string[];
  createdAt: string;
}

/** A removed stack that a rollback can still bring back. */
export interface RemovedStackSummary {
  name: string;
  hoursLeft: number;
}

type StackRef = { stack: string };

/** The calls with which the browser requests this data from the server, each with its request and response type. */
export interface StackShareSummary {
  kind: string;
  name: string;
  /** Of a path: "writable" or "read-only". Otherwise "". */
  access: string;
}

export interface StackCalls {
  /** The last revision of each stack that has one. */
  'stacks.last': CallSignature<EmptyRequest, (StackRef & StackRevisionSummary)[]>;
  'stacks.removed': CallSignature<EmptyRequest, RemovedStackSummary[]>;
  /** The services in tiers: each service depends only on services of earlier tiers. */
  'stack.tiers': CallSignature<StackRef, StackMemberSummary[][]>;
  'stack.variables': CallSignature<StackRef, VariableUsage[]>;
  'stack.shares': CallSignature<StackRef, StackShareSummary[]>;
  'stack.secrets': CallSignature<StackRef, StackSecretSummary[]>;
  /** The newest first. */
  'stack.revisions': CallSignature<StackRef, { revisions: StackRevisionSummary[] }>;
  /** What each revision up to `last` has changed. A revision is omitted if its predecessor is no longer kept. */
  'stack.changes': CallSignature<StackRef & { last: number }, { number: number; changes: StackServiceChange[] }[]>;
  /** Compares two revisions. `from` 0 means an empty stack, and `to` null means the current services. */
  'stack.diff': CallSignature<
    StackRef & { from: number; to: number | null },
    (StackServiceChange & { differences: SettingDifference[] })[]
  >;
  /** Streams the progress of a revision, until that revision has ended. */
  'stack.progress': CallSignature<StackRef & { revision: number }, StackDeployProgress>;
}
