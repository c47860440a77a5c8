// Original file: proto/backup.proto

import type { PreviewedVolumeInput as _swarm_v1_PreviewedVolumeInput, PreviewedVolume as _swarm_v1_PreviewedVolume } from '../../swarm/v1/PreviewedVolume.js';

export interface BackupPreviewInput {
  'target'?: (string);
  'volumes'?: (_swarm_v1_PreviewedVolumeInput)[];
}

export interface BackupPreview {
  'target': (string);
  'volumes': (_swarm_v1_PreviewedVolume)[];
}
