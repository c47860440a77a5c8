// Original file: proto/health.proto


// Original file: proto/health.proto

export const _swarm_v1_DataAtRisk_Protection = {
  none: 'none',
  backup: 'backup',
  wal: 'wal',
  standby: 'standby',
  synchronous: 'synchronous',
  peers: 'peers',
} as const;

export type _swarm_v1_DataAtRisk_ProtectionInput =
  | 'none'
  | 0
  | 'backup'
  | 1
  | 'wal'
  | 2
  | 'standby'
  | 3
  | 'synchronous'
  | 4
  | 'peers'
  | 5

export type _swarm_v1_DataAtRisk_Protection = typeof _swarm_v1_DataAtRisk_Protection[keyof typeof _swarm_v1_DataAtRisk_Protection]

export interface DataAtRiskInput {
  'volume'?: (string);
  'node'?: (string);
  'protection'?: (_swarm_v1_DataAtRisk_ProtectionInput);
  'saved_until'?: (string);
  'caveat'?: (string);
  'backup_at'?: (string);
  'backup_place'?: (string);
  'label'?: (string);
  'needs_manager_backup'?: (boolean);
}

export interface DataAtRisk {
  'volume': (string);
  'node': (string);
  'protection': (_swarm_v1_DataAtRisk_Protection);
  'saved_until': (string);
  'caveat': (string);
  'backup_at': (string);
  'backup_place': (string);
  'label': (string);
  'needs_manager_backup': (boolean);
}
