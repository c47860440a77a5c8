// Original file: proto/alert.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { SeverityInput as _swarm_v1_SeverityInput, Severity as _swarm_v1_Severity } from '../../swarm/v1/Severity.js';

export interface IncidentInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'rule'?: (string);
  'severity'?: (_swarm_v1_SeverityInput);
  'labels'?: ({[key: string]: string});
  'since'?: (string);
  'title'?: (string);
  'text'?: (string);
  'causes'?: (string)[];
  'problems'?: (string)[];
  'channel_ids'?: (string)[];
  'afterwards'?: (string);
  'titled'?: (string)[];
  'until'?: (string);
}

export interface Incident {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'rule': (string);
  'severity': (_swarm_v1_Severity);
  'labels': ({[key: string]: string});
  'since': (string);
  'title': (string);
  'text': (string);
  'causes': (string)[];
  'problems': (string)[];
  'channel_ids': (string)[];
  'afterwards': (string);
  'titled': (string)[];
  'until': (string);
}
