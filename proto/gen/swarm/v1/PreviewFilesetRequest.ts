// Original file: proto/fileset.proto

import type { FilesetRefInput as _swarm_v1_FilesetRefInput, FilesetRef as _swarm_v1_FilesetRef } from '../../swarm/v1/FilesetRef.js';

export interface PreviewFilesetRequestInput {
  'fileset'?: (_swarm_v1_FilesetRefInput | null);
  'manifest'?: (Buffer | Uint8Array | string);
  'deployed_digest'?: (string);
  'volume'?: (string);
  'with_manifest'?: (boolean);
}

export interface PreviewFilesetRequest {
  'fileset': (_swarm_v1_FilesetRef | null);
  'manifest': (Buffer);
  'deployed_digest': (string);
  'volume': (string);
  'with_manifest': (boolean);
}
