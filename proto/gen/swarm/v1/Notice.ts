// Original file: proto/alert.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { SeverityInput as _swarm_v1_SeverityInput, Severity as _swarm_v1_Severity } from '../../swarm/v1/Severity.js';

// Original file: proto/alert.proto

export const _swarm_v1_Notice_Kind = {
  firing: 'firing',
  resolved: 'resolved',
  deploy: 'deploy',
} as const;

export type _swarm_v1_Notice_KindInput =
  | 'firing'
  | 0
  | 'resolved'
  | 1
  | 'deploy'
  | 2

export type _swarm_v1_Notice_Kind = typeof _swarm_v1_Notice_Kind[keyof typeof _swarm_v1_Notice_Kind]

export interface NoticeInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'kind'?: (_swarm_v1_Notice_KindInput);
  'incident_id'?: (string);
  'rule'?: (string);
  'severity'?: (_swarm_v1_SeverityInput);
  'labels'?: ({[key: string]: string});
  'since'?: (string);
  'title'?: (string);
  'text'?: (string);
  'channel_ids'?: (string)[];
}

export interface Notice {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'kind': (_swarm_v1_Notice_Kind);
  'incident_id': (string);
  'rule': (string);
  'severity': (_swarm_v1_Severity);
  'labels': ({[key: string]: string});
  'since': (string);
  'title': (string);
  'text': (string);
  'channel_ids': (string)[];
}
