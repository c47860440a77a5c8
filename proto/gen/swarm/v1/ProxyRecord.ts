// Original file: proto/route.proto

import type { MaintenanceInput as _swarm_v1_MaintenanceInput, Maintenance as _swarm_v1_Maintenance } from '../../swarm/v1/Maintenance.js';

export interface ProxyRecordInput {
  'key'?: (string);
  'image'?: (string);
  'trusted_networks'?: (string)[];
  'acme_thumbprint'?: (string);
  'maintenance'?: (_swarm_v1_MaintenanceInput)[];
  'pinned_image'?: (string);
  'node_images'?: ({[key: string]: string});
}

export interface ProxyRecord {
  'key': (string);
  'image': (string);
  'trusted_networks': (string)[];
  'acme_thumbprint': (string);
  'maintenance': (_swarm_v1_Maintenance)[];
  'pinned_image': (string);
  'node_images': ({[key: string]: string});
}
