// Original file: proto/route.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { IssuedCertificateInput as _swarm_v1_IssuedCertificateInput, IssuedCertificate as _swarm_v1_IssuedCertificate } from '../../swarm/v1/IssuedCertificate.js';

export interface SiteCertificateInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'host'?: (string);
  'issued'?: (_swarm_v1_IssuedCertificateInput | null);
  'problem'?: (string);
  'next_attempt'?: (string);
}

export interface SiteCertificate {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'host': (string);
  'issued': (_swarm_v1_IssuedCertificate | null);
  'problem': (string);
  'next_attempt': (string);
}
