import type { TaskContainers } from '../../model/cluster-api.js';
import { ArchiveLoop } from '../backups/archive/archive-loop.js';
import { BackupScheduler } from '../backups/backup-scheduler.js';
import { backupProcedure } from '../backups/backup.js';
import { LossRestorer } from '../backups/loss-restorer.js';
import { ManagersBackup, type ManagersBackupOptions } from '../backups/managers-backup.js';
import { testProcedure } from '../backups/restore-test.js';
import { restoreProcedure } from '../backups/restore.js';
import type { LeaderLoop } from '../store/types.js';
import { askNode } from './ask-node.js';
import { moveProcedure } from './move.js';
import type { CallNode } from './node-calls.js';
import { NodeSurveyor } from './node-surveyor.js';
import { VolumeOperations, type Procedures } from './operations.js';
import { VolumeSurveyor } from './surveyor.js';

export interface VolumeLoopOptions extends ManagersBackupOptions {
  callNode: CallNode;
  dial: TaskContainers['dial'];
}

/** The leader's loops for volumes that need the nodes. */
export function volumeLoops(options: VolumeLoopOptions): LeaderLoop[] {
  const procedures: Procedures = {
    backup: backupProcedure(options.callNode),
    restore: restoreProcedure(options),
    test: testProcedure(options),
    move: moveProcedure(options.callNode),
  };
  const ask = askNode(options);
  const nodes = new NodeSurveyor({ ...options, ask });
  return [
    new VolumeSurveyor({ ...options, ask, onSkipped: (nodeId) => nodes.survey(nodeId) }),
    nodes,
    new VolumeOperations({ ...options, procedures }),
    new BackupScheduler(options),
    new ArchiveLoop(options),
    new LossRestorer(options),
    new ManagersBackup(options),
  ];
}
