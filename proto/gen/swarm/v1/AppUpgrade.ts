// Original file: proto/app-upgrade.proto

import type { AppUpgradeGateInput as _swarm_v1_AppUpgradeGateInput, AppUpgradeGate as _swarm_v1_AppUpgradeGate } from '../../swarm/v1/AppUpgradeGate.js';
import type { Long } from '@grpc/proto-loader';

export interface AppUpgradeInput {
  'image'?: (string);
  'former_image'?: (string);
  'former_revision'?: (number | string | Long);
  'gate'?: (_swarm_v1_AppUpgradeGateInput | null);
  'has_started'?: (boolean);
  'backup_set'?: (string);
  'concurrent_images'?: (string)[];
}

export interface AppUpgrade {
  'image': (string);
  'former_image': (string);
  'former_revision': (number);
  'gate': (_swarm_v1_AppUpgradeGate | null);
  'has_started': (boolean);
  'backup_set': (string);
  'concurrent_images': (string)[];
}
