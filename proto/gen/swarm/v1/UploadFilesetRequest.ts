// Original file: proto/fileset.proto

import type { FilesetRefInput as _swarm_v1_FilesetRefInput, FilesetRef as _swarm_v1_FilesetRef } from '../../swarm/v1/FilesetRef.js';
import type { FilesetChunkInput as _swarm_v1_FilesetChunkInput, FilesetChunk as _swarm_v1_FilesetChunk } from '../../swarm/v1/FilesetChunk.js';
import type { Long } from '@grpc/proto-loader';

export interface UploadFilesetRequestInput {
  'fileset'?: (_swarm_v1_FilesetRefInput | null);
  'upload_id'?: (string);
  'offset'?: (number | string | Long);
  'chunk'?: (_swarm_v1_FilesetChunkInput | null);
}

export interface UploadFilesetRequest {
  'fileset': (_swarm_v1_FilesetRef | null);
  'upload_id': (string);
  'offset': (number);
  'chunk': (_swarm_v1_FilesetChunk | null);
}
