/**
 * The protocol by which a manager has a node work on volumes and logs, through a tunnel. A call is `POST /calls/NAME`.
 * The first line of the body is the request in JSON, and the rest is the call's upload, if any. Bytes that the node
 * streams back are its download. Each line of the response is a `CallLine`, and the last one has a result or an error.
 * When the connection closes, the node stops the work, so no work outlives the leader that requested it.
 */
import type { BuildCalls } from '../../follow/build-calls.js';
import type { HostPathCalls } from '../../host-paths/calls.js';
import type { NodeLogCalls } from '../../logs/calls.js';
import type { WorkerCopyCalls } from '../../node/worker-copies.js';
import type { ProjectCalls } from '../../project/calls.js';
import type { ProxyNodeCalls } from '../../route/calls.js';
import type { NodeTaskCalls } from '../../task/calls.js';
import type { AnonymousCalls } from './anonymous.js';
import type { ArchiveCalls } from './archive.js';
import type { BackupCalls } from './backup.js';
import type { ComposeCalls } from './compose.js';
import type { DiskCalls } from './disk.js';
import type { FolderBackupCalls } from './folder-backups.js';
import type { FreezeCalls } from './freeze.js';
import type { HolderCalls } from './holder.js';
import type { HostFolderCalls } from './host-folders.js';
import type { StagingCalls } from './staging.js';
import type { StandbyCalls } from './standby.js';
import type { SurveyCalls } from './survey.js';
import type { TransferCalls } from './transfer.js';

/**
 * Maps the name of each call to its `request` and `result` types. Each part is the group of calls for one topic, such
 * as surveys (reports on which volumes a node has), anonymous volumes or PostgreSQL standby servers.
 */
export type NodeCallSchema = DiskCalls &
  SurveyCalls &
  NodeTaskCalls &
  BuildCalls &
  AnonymousCalls &
  ComposeCalls &
  ProjectCalls &
  StagingCalls &
  StandbyCalls &
  TransferCalls &
  BackupCalls &
  FolderBackupCalls &
  FreezeCalls &
  HolderCalls &
  WorkerCopyCalls &
  ArchiveCalls &
  HostPathCalls &
  HostFolderCalls &
  NodeLogCalls &
  ProxyNodeCalls;

export type NodeCallName = keyof NodeCallSchema;
export type NodeCallRequest<Name extends NodeCallName> = NodeCallSchema[Name]['request'];
export type NodeCallResult<Name extends NodeCallName> = NodeCallSchema[Name]['result'];

export interface CallProgress {
  bytes: number;
  /** 0 if unknown. */
  totalBytes: number;
}

/** One line of a call's response. A line without any field is a heartbeat. */
export interface CallLine {
  progress?: CallProgress;
  /** This many bytes of the call's download follow the line. */
  download?: number;
  result?: object;
  /** `volume` is set for a `VolumeCallError`. */
  error?: { code: string; message: string; volume?: string };
}

export const CALLS_PATH = '/calls/';
