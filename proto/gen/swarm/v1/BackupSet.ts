// Original file: proto/stack-backup.proto

import type { MissingVolumeInput as _swarm_v1_MissingVolumeInput, MissingVolume as _swarm_v1_MissingVolume } from '../../swarm/v1/MissingVolume.js';
import type { SetPinInput as _swarm_v1_SetPinInput, SetPin as _swarm_v1_SetPin } from '../../swarm/v1/SetPin.js';
import type { Long } from '@grpc/proto-loader';

export interface BackupSetInput {
  'id'?: (string);
  'stack'?: (string);
  'target'?: (string);
  'cluster_id'?: (string);
  'snapshot'?: (string);
  'time'?: (string);
  'revision'?: (number | string | Long);
  'release'?: (string);
  'bytes'?: (number | string | Long);
  'suspect'?: (boolean);
  'ancestors'?: (string)[];
  'fork_times'?: ({[key: string]: string});
  'missing_volumes'?: (_swarm_v1_MissingVolumeInput)[];
  'base_sets'?: (string)[];
  'uncovered'?: (_swarm_v1_MissingVolumeInput)[];
  'is_unreachable'?: (boolean);
  'volume_repositories'?: (string)[];
  'set_repositories'?: (string)[];
  'pin'?: (_swarm_v1_SetPinInput | null);
}

export interface BackupSet {
  'id': (string);
  'stack': (string);
  'target': (string);
  'cluster_id': (string);
  'snapshot': (string);
  'time': (string);
  'revision': (number);
  'release': (string);
  'bytes': (number);
  'suspect': (boolean);
  'ancestors': (string)[];
  'fork_times': ({[key: string]: string});
  'missing_volumes': (_swarm_v1_MissingVolume)[];
  'base_sets': (string)[];
  'uncovered': (_swarm_v1_MissingVolume)[];
  'is_unreachable': (boolean);
  'volume_repositories': (string)[];
  'set_repositories': (string)[];
  'pin': (_swarm_v1_SetPin | null);
}
