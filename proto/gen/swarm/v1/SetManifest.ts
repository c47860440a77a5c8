// Original file: proto/stack-backup.proto

import type { BackupSetInput as _swarm_v1_BackupSetInput, BackupSet as _swarm_v1_BackupSet } from '../../swarm/v1/BackupSet.js';
import type { ServiceInput as _swarm_v1_ServiceInput, Service as _swarm_v1_Service } from '../../swarm/v1/Service.js';
import type { NetworkInput as _swarm_v1_NetworkInput, Network as _swarm_v1_Network } from '../../swarm/v1/Network.js';
import type { SecretInput as _swarm_v1_SecretInput, Secret as _swarm_v1_Secret } from '../../swarm/v1/Secret.js';
import type { ConfigInput as _swarm_v1_ConfigInput, Config as _swarm_v1_Config } from '../../swarm/v1/Config.js';
import type { SetVolumeInput as _swarm_v1_SetVolumeInput, SetVolume as _swarm_v1_SetVolume } from '../../swarm/v1/SetVolume.js';
import type { SetImageInput as _swarm_v1_SetImageInput, SetImage as _swarm_v1_SetImage } from '../../swarm/v1/SetImage.js';
import type { VariableSetInput as _swarm_v1_VariableSetInput, VariableSet as _swarm_v1_VariableSet } from '../../swarm/v1/VariableSet.js';

export interface SetManifestInput {
  'feature_level'?: (number);
  'set'?: (_swarm_v1_BackupSetInput | null);
  'services'?: (_swarm_v1_ServiceInput)[];
  'networks'?: (_swarm_v1_NetworkInput)[];
  'secrets'?: (_swarm_v1_SecretInput)[];
  'configs'?: (_swarm_v1_ConfigInput)[];
  'volumes'?: (_swarm_v1_SetVolumeInput)[];
  'images'?: (_swarm_v1_SetImageInput)[];
  'variables'?: (_swarm_v1_VariableSetInput | null);
}

export interface SetManifest {
  'feature_level': (number);
  'set': (_swarm_v1_BackupSet | null);
  'services': (_swarm_v1_Service)[];
  'networks': (_swarm_v1_Network)[];
  'secrets': (_swarm_v1_Secret)[];
  'configs': (_swarm_v1_Config)[];
  'volumes': (_swarm_v1_SetVolume)[];
  'images': (_swarm_v1_SetImage)[];
  'variables': (_swarm_v1_VariableSet | null);
}
