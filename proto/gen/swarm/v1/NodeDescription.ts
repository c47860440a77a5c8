// Original file: proto/node-description.proto

import type { PlatformInput as _swarm_v1_PlatformInput, Platform as _swarm_v1_Platform } from '../../swarm/v1/Platform.js';
import type { ResourcesInput as _swarm_v1_ResourcesInput, Resources as _swarm_v1_Resources } from '../../swarm/v1/Resources.js';
import type { EngineDescriptionInput as _swarm_v1_EngineDescriptionInput, EngineDescription as _swarm_v1_EngineDescription } from '../../swarm/v1/EngineDescription.js';
import type { TlsInfoInput as _swarm_v1_TlsInfoInput, TlsInfo as _swarm_v1_TlsInfo } from '../../swarm/v1/TlsInfo.js';
import type { EmulationInput as _swarm_v1_EmulationInput, Emulation as _swarm_v1_Emulation } from '../../swarm/v1/Emulation.js';
import type { ProxyStatusInput as _swarm_v1_ProxyStatusInput, ProxyStatus as _swarm_v1_ProxyStatus } from '../../swarm/v1/ProxyStatus.js';
import type { OwnListenerInput as _swarm_v1_OwnListenerInput, OwnListener as _swarm_v1_OwnListener } from '../../swarm/v1/OwnListener.js';
import type { EncryptionStatusInput as _swarm_v1_EncryptionStatusInput, EncryptionStatus as _swarm_v1_EncryptionStatus } from '../../swarm/v1/EncryptionStatus.js';
import type { HostSubnetInput as _swarm_v1_HostSubnetInput, HostSubnet as _swarm_v1_HostSubnet } from '../../swarm/v1/HostSubnet.js';
import type { PathStatusInput as _swarm_v1_PathStatusInput, PathStatus as _swarm_v1_PathStatus } from '../../swarm/v1/PathStatus.js';
import type { NodeFaultInput as _swarm_v1_NodeFaultInput, NodeFault as _swarm_v1_NodeFault } from '../../swarm/v1/NodeFault.js';
import type { WriteRecordInput as _swarm_v1_WriteRecordInput, WriteRecord as _swarm_v1_WriteRecord } from '../../swarm/v1/WriteRecord.js';

export interface NodeDescriptionInput {
  'hostname'?: (string);
  'platform'?: (_swarm_v1_PlatformInput | null);
  'resources'?: (_swarm_v1_ResourcesInput | null);
  'engine'?: (_swarm_v1_EngineDescriptionInput | null);
  'allowed'?: (string)[];
  'data_path_addr'?: (string);
  'tls_info'?: (_swarm_v1_TlsInfoInput | null);
  'shortcomings'?: (string)[];
  'notice'?: (string);
  'wireguard_key'?: (string);
  'swarm_version'?: (string);
  'network_problem'?: (string);
  'encryption_problem'?: (string);
  'docker_api'?: (string);
  'feature_level'?: (number);
  'emulation'?: (_swarm_v1_EmulationInput | null);
  'page'?: (string);
  'proxy'?: (_swarm_v1_ProxyStatusInput | null);
  'listeners'?: (_swarm_v1_OwnListenerInput)[];
  'boot_id'?: (string);
  'encryption'?: (_swarm_v1_EncryptionStatusInput | null);
  'host_subnets'?: (_swarm_v1_HostSubnetInput)[];
  'paths'?: (_swarm_v1_PathStatusInput | null);
  'data_path_mtu'?: (number);
  'faults'?: (_swarm_v1_NodeFaultInput)[];
  'write_records'?: (_swarm_v1_WriteRecordInput)[];
  'backups_evicted_at'?: (string);
}

export interface NodeDescription {
  'hostname': (string);
  'platform': (_swarm_v1_Platform | null);
  'resources': (_swarm_v1_Resources | null);
  'engine': (_swarm_v1_EngineDescription | null);
  'allowed': (string)[];
  'data_path_addr': (string);
  'tls_info': (_swarm_v1_TlsInfo | null);
  'shortcomings': (string)[];
  'notice': (string);
  'wireguard_key': (string);
  'swarm_version': (string);
  'network_problem': (string);
  'encryption_problem': (string);
  'docker_api': (string);
  'feature_level': (number);
  'emulation': (_swarm_v1_Emulation | null);
  'page': (string);
  'proxy': (_swarm_v1_ProxyStatus | null);
  'listeners': (_swarm_v1_OwnListener)[];
  'boot_id': (string);
  'encryption': (_swarm_v1_EncryptionStatus | null);
  'host_subnets': (_swarm_v1_HostSubnet)[];
  'paths': (_swarm_v1_PathStatus | null);
  'data_path_mtu': (number);
  'faults': (_swarm_v1_NodeFault)[];
  'write_records': (_swarm_v1_WriteRecord)[];
  'backups_evicted_at': (string);
}
