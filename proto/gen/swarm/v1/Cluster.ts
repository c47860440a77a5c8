// Original file: proto/cluster.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { ClusterSpecInput as _swarm_v1_ClusterSpecInput, ClusterSpec as _swarm_v1_ClusterSpec } from '../../swarm/v1/ClusterSpec.js';
import type { RootCaInput as _swarm_v1_RootCaInput, RootCa as _swarm_v1_RootCa } from '../../swarm/v1/RootCa.js';
import type { ApiCaInput as _swarm_v1_ApiCaInput, ApiCa as _swarm_v1_ApiCa } from '../../swarm/v1/ApiCa.js';
import type { DowntimeInput as _swarm_v1_DowntimeInput, Downtime as _swarm_v1_Downtime } from '../../swarm/v1/Downtime.js';
import type { LogPurgeInput as _swarm_v1_LogPurgeInput, LogPurge as _swarm_v1_LogPurge } from '../../swarm/v1/LogPurge.js';
import type { MaintenanceInput as _swarm_v1_MaintenanceInput, Maintenance as _swarm_v1_Maintenance } from '../../swarm/v1/Maintenance.js';
import type { SystemImageInput as _swarm_v1_SystemImageInput, SystemImage as _swarm_v1_SystemImage } from '../../swarm/v1/SystemImage.js';
import type { StackSharesInput as _swarm_v1_StackSharesInput, StackShares as _swarm_v1_StackShares } from '../../swarm/v1/StackShares.js';

export interface ClusterInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'spec'?: (_swarm_v1_ClusterSpecInput | null);
  'root_ca'?: (_swarm_v1_RootCaInput | null);
  'unlock_key'?: (Buffer | Uint8Array | string);
  'default_addr_pool'?: (string)[];
  'subnet_size'?: (number);
  'data_path_port'?: (number);
  'ingress_made'?: (boolean);
  'api_ca'?: (_swarm_v1_ApiCaInput | null);
  'feature_level'?: (number);
  'recovered_at'?: (string);
  'unsurveyed_nodes'?: (string)[];
  'migrations'?: (number);
  'last_outage'?: (_swarm_v1_DowntimeInput | null);
  'log_purges'?: (_swarm_v1_LogPurgeInput)[];
  'maintenance'?: (_swarm_v1_MaintenanceInput)[];
  'tests_paths'?: (boolean);
  'lost_images'?: (string)[];
  'system_images'?: (_swarm_v1_SystemImageInput)[];
  'shares'?: (_swarm_v1_StackSharesInput)[];
  'private_copy_nodes'?: (string)[];
  'backup_key'?: (Buffer | Uint8Array | string);
  'recovery_key'?: (Buffer | Uint8Array | string);
  'worker_copy_failures'?: ({[key: string]: string});
  'lost_manager_id'?: (string);
  'unsearched_nodes'?: (string)[];
  'succeeded_at'?: (string);
}

export interface Cluster {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'spec': (_swarm_v1_ClusterSpec | null);
  'root_ca': (_swarm_v1_RootCa | null);
  'unlock_key': (Buffer);
  'default_addr_pool': (string)[];
  'subnet_size': (number);
  'data_path_port': (number);
  'ingress_made': (boolean);
  'api_ca': (_swarm_v1_ApiCa | null);
  'feature_level': (number);
  'recovered_at': (string);
  'unsurveyed_nodes': (string)[];
  'migrations': (number);
  'last_outage': (_swarm_v1_Downtime | null);
  'log_purges': (_swarm_v1_LogPurge)[];
  'maintenance': (_swarm_v1_Maintenance)[];
  'tests_paths': (boolean);
  'lost_images': (string)[];
  'system_images': (_swarm_v1_SystemImage)[];
  'shares': (_swarm_v1_StackShares)[];
  'private_copy_nodes': (string)[];
  'backup_key': (Buffer);
  'recovery_key': (Buffer);
  'worker_copy_failures': ({[key: string]: string});
  'lost_manager_id': (string);
  'unsearched_nodes': (string)[];
  'succeeded_at': (string);
}
