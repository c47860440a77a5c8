// Original file: proto/held-repository.proto

import type { VersionInput as _swarm_v1_VersionInput, Version as _swarm_v1_Version } from '../../swarm/v1/Version.js';
import type { HeldBackupInput as _swarm_v1_HeldBackupInput, HeldBackup as _swarm_v1_HeldBackup } from '../../swarm/v1/HeldBackup.js';
import type { Long } from '@grpc/proto-loader';

export interface HeldRepositoryInput {
  'id'?: (string);
  'version'?: (_swarm_v1_VersionInput | null);
  'created_at'?: (string);
  'updated_at'?: (string);
  'volume_id'?: (string);
  'stack'?: (string);
  'node_id'?: (string);
  'bytes'?: (number | string | Long);
  'is_created'?: (boolean);
  'last_good'?: (_swarm_v1_HeldBackupInput | null);
  'is_full'?: (boolean);
  'retired_at'?: (string);
  'is_damaged'?: (boolean);
}

export interface HeldRepository {
  'id': (string);
  'version': (_swarm_v1_Version | null);
  'created_at': (string);
  'updated_at': (string);
  'volume_id': (string);
  'stack': (string);
  'node_id': (string);
  'bytes': (number);
  'is_created': (boolean);
  'last_good': (_swarm_v1_HeldBackup | null);
  'is_full': (boolean);
  'retired_at': (string);
  'is_damaged': (boolean);
}
