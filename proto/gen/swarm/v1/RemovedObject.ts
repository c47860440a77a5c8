// Original file: proto/revision.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { ServiceInput as _swarm_v1_ServiceInput, Service as _swarm_v1_Service } from '../../swarm/v1/Service.js';
import type { SecretInput as _swarm_v1_SecretInput, Secret as _swarm_v1_Secret } from '../../swarm/v1/Secret.js';
import type { ConfigInput as _swarm_v1_ConfigInput, Config as _swarm_v1_Config } from '../../swarm/v1/Config.js';
import type { NetworkInput as _swarm_v1_NetworkInput, Network as _swarm_v1_Network } from '../../swarm/v1/Network.js';

export interface RemovedObjectInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'stack'?: (string);
  'service'?: (_swarm_v1_ServiceInput | null);
  'secret'?: (_swarm_v1_SecretInput | null);
  'config'?: (_swarm_v1_ConfigInput | null);
  'network'?: (_swarm_v1_NetworkInput | null);
  'ran_well'?: (boolean);
}

export interface RemovedObject {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'stack': (string);
  'service': (_swarm_v1_Service | null);
  'secret': (_swarm_v1_Secret | null);
  'config': (_swarm_v1_Config | null);
  'network': (_swarm_v1_Network | null);
  'ran_well': (boolean);
}
