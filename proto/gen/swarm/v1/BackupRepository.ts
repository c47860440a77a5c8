// Original file: proto/backup.proto

import type { BackupSnapshotInput as _swarm_v1_BackupSnapshotInput, BackupSnapshot as _swarm_v1_BackupSnapshot } from '../../swarm/v1/BackupSnapshot.js';
import type { RestorableSpanInput as _swarm_v1_RestorableSpanInput, RestorableSpan as _swarm_v1_RestorableSpan } from '../../swarm/v1/RestorableSpan.js';

export interface BackupRepositoryInput {
  'cluster_id'?: (string);
  'volume_id'?: (string);
  'address'?: (string);
  'backups'?: (_swarm_v1_BackupSnapshotInput)[];
  'err'?: (string);
  'spans'?: (_swarm_v1_RestorableSpanInput)[];
}

export interface BackupRepository {
  'cluster_id': (string);
  'volume_id': (string);
  'address': (string);
  'backups': (_swarm_v1_BackupSnapshot)[];
  'err': (string);
  'spans': (_swarm_v1_RestorableSpan)[];
}
