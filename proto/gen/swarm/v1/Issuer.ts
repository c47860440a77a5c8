// Original file: proto/route.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { SetbackInput as _swarm_v1_SetbackInput, Setback as _swarm_v1_Setback } from '../../swarm/v1/Setback.js';

export interface IssuerInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'directory'?: (string);
  'key'?: (string);
  'thumbprint'?: (string);
  'root'?: (string);
  'account_url'?: (string);
  'settings'?: (string);
  'eab_id'?: (string);
  'setback'?: (_swarm_v1_SetbackInput | null);
  'orders_paid_at'?: (string);
  'past_setback'?: (_swarm_v1_SetbackInput | null);
}

export interface Issuer {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'directory': (string);
  'key': (string);
  'thumbprint': (string);
  'root': (string);
  'account_url': (string);
  'settings': (string);
  'eab_id': (string);
  'setback': (_swarm_v1_Setback | null);
  'orders_paid_at': (string);
  'past_setback': (_swarm_v1_Setback | null);
}
