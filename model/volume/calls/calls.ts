/**
 * Work on volumes and logs that a manager asks of a node, through a tunnel. A call is `POST /calls/NAME`. The first line of its
 * body is the request in JSON, and the rest is its upload, if it has one. The answer has a `CallLine` in each line, and
 * ends with a result or an error. When the connection ends, the node stops the work, so no work outlives the leader
 * that wanted it.
 */
import type { HostPathCalls } from '../../host-paths/calls.js';
import type { LogCalls } from '../../logs/calls.js';
import type { ProjectCalls } from '../../project/calls.js';
import type { RouteCalls } from '../../route/calls.js';
import type { AnonymousCalls } from './anonymous.js';
import type { ArchiveCalls } from './archive.js';
import type { BackupCalls } from './backup.js';
import type { ComposeCalls } from './compose.js';
import type { DiskCalls } from './disk.js';
import type { HostFolderCalls } from './host-folders.js';
import type { StagingCalls } from './staging.js';
import type { StandbyCalls } from './standby.js';
import type { SurveyCalls } from './survey.js';
import type { TransferCalls } from './transfer.js';

/** Each member has the types `request` and `result`. */
export type NodeCalls = DiskCalls &
  SurveyCalls &
  AnonymousCalls &
  ComposeCalls &
  ProjectCalls &
  StagingCalls &
  StandbyCalls &
  TransferCalls &
  BackupCalls &
  ArchiveCalls &
  HostPathCalls &
  HostFolderCalls &
  LogCalls &
  RouteCalls;

export type CallName = keyof NodeCalls;
export type RequestOf<Name extends CallName> = NodeCalls[Name]['request'];
export type ResultOf<Name extends CallName> = NodeCalls[Name]['result'];

export interface CallProgress {
  bytes: number;
  /** 0: unknown. */
  totalBytes: number;
}

/** A line with none of these only shows that the node still works. */
export interface CallLine {
  progress?: CallProgress;
  /** That many bytes of the call's download follow the line. */
  download?: number;
  result?: object;
  error?: { code: string; message: string };
}

export const CALLS_PATH = '/calls/';
