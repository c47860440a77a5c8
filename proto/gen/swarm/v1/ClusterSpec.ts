// Original file: proto/cluster.proto

import type { EncryptionConfigInput as _swarm_v1_EncryptionConfigInput, EncryptionConfig as _swarm_v1_EncryptionConfig } from '../../swarm/v1/EncryptionConfig.js';
import type { ExternalCaInput as _swarm_v1_ExternalCaInput, ExternalCa as _swarm_v1_ExternalCa } from '../../swarm/v1/ExternalCa.js';
import type { RaftConfigInput as _swarm_v1_RaftConfigInput, RaftConfig as _swarm_v1_RaftConfig } from '../../swarm/v1/RaftConfig.js';
import type { _swarm_v1_VolumePolicy_OnLossInput, _swarm_v1_VolumePolicy_OnLoss } from '../../swarm/v1/VolumePolicy.js';
import type { ProxySettingsInput as _swarm_v1_ProxySettingsInput, ProxySettings as _swarm_v1_ProxySettings } from '../../swarm/v1/ProxySettings.js';
import type { AcmeSettingsInput as _swarm_v1_AcmeSettingsInput, AcmeSettings as _swarm_v1_AcmeSettings } from '../../swarm/v1/AcmeSettings.js';
import type { LogRetentionInput as _swarm_v1_LogRetentionInput, LogRetention as _swarm_v1_LogRetention } from '../../swarm/v1/LogRetention.js';
import type { _swarm_v1_Encryption_ModeInput, _swarm_v1_Encryption_Mode } from '../../swarm/v1/Encryption.js';
import type { Long } from '@grpc/proto-loader';

export interface ClusterSpecInput {
  'name'?: (string);
  'labels'?: ({[key: string]: string});
  'task_history_retention_limit'?: (number | string | Long);
  'heartbeat_period'?: (number | string | Long);
  'node_cert_expiry'?: (number | string | Long);
  'encryption_config'?: (_swarm_v1_EncryptionConfigInput | null);
  'external_cas'?: (_swarm_v1_ExternalCaInput)[];
  'raft'?: (_swarm_v1_RaftConfigInput | null);
  'force_rotate'?: (number | string | Long);
  'exec_off'?: (boolean);
  'on_loss'?: (_swarm_v1_VolumePolicy_OnLossInput);
  'alert_delay'?: (number | string | Long);
  'proxy'?: (_swarm_v1_ProxySettingsInput | null);
  'acme'?: (_swarm_v1_AcmeSettingsInput | null);
  'log_retention'?: (_swarm_v1_LogRetentionInput | null);
  'network_encryption'?: (_swarm_v1_Encryption_ModeInput);
  'down_after'?: (number | string | Long);
  'default_backups_off'?: (boolean);
  '_task_history_retention_limit'?: "task_history_retention_limit";
  '_down_after'?: "down_after";
  '_default_backups_off'?: "default_backups_off";
}

export interface ClusterSpec {
  'name': (string);
  'labels': ({[key: string]: string});
  'task_history_retention_limit'?: (number);
  'heartbeat_period': (number);
  'node_cert_expiry': (number);
  'encryption_config': (_swarm_v1_EncryptionConfig | null);
  'external_cas': (_swarm_v1_ExternalCa)[];
  'raft': (_swarm_v1_RaftConfig | null);
  'force_rotate': (number);
  'exec_off': (boolean);
  'on_loss': (_swarm_v1_VolumePolicy_OnLoss);
  'alert_delay': (number);
  'proxy': (_swarm_v1_ProxySettings | null);
  'acme': (_swarm_v1_AcmeSettings | null);
  'log_retention': (_swarm_v1_LogRetention | null);
  'network_encryption': (_swarm_v1_Encryption_Mode);
  'down_after'?: (number);
  'default_backups_off'?: (boolean);
}
