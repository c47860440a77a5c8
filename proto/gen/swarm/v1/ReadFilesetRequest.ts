// Original file: proto/fileset.proto

import type { FilesetRefInput as _swarm_v1_FilesetRefInput, FilesetRef as _swarm_v1_FilesetRef } from '../../swarm/v1/FilesetRef.js';
import type { Long } from '@grpc/proto-loader';

export interface ReadFilesetRequestInput {
  'fileset'?: (_swarm_v1_FilesetRefInput | null);
  'offset'?: (number | string | Long);
}

export interface ReadFilesetRequest {
  'fileset': (_swarm_v1_FilesetRef | null);
  'offset': (number);
}
