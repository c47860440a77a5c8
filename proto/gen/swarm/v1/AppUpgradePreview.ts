// Original file: proto/requests.proto

import type { BackupPreviewInput as _swarm_v1_BackupPreviewInput, BackupPreview as _swarm_v1_BackupPreview } from '../../swarm/v1/BackupPreview.js';

export interface AppUpgradePreviewInput {
  'services'?: (string)[];
  'backup'?: (_swarm_v1_BackupPreviewInput | null);
  'rehearses'?: (boolean);
}

export interface AppUpgradePreview {
  'services': (string)[];
  'backup': (_swarm_v1_BackupPreview | null);
  'rehearses': (boolean);
}
