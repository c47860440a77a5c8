// Original file: proto/route.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';

export interface IssuerInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'directory'?: (string);
  'key'?: (string);
  'thumbprint'?: (string);
  'root'?: (string);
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
}
