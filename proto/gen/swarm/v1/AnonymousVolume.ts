// Original file: proto/anonymous-volume.proto

import type { _swarm_v1_AnonymousMount_ContentInput, _swarm_v1_AnonymousMount_Content } from '../../swarm/v1/AnonymousMount.js';

export interface AnonymousVolumeInput {
  'name'?: (string);
  'node_id'?: (string);
  'service'?: (string);
  'slot'?: (string);
  'target'?: (string);
  'is_written'?: (boolean);
  'written_bytes'?: (number | string);
  'kept_until'?: (string);
  'content'?: (_swarm_v1_AnonymousMount_ContentInput);
  '_content'?: "content";
}

export interface AnonymousVolume {
  'name': (string);
  'node_id': (string);
  'service': (string);
  'slot': (string);
  'target': (string);
  'is_written': (boolean);
  'written_bytes': (number);
  'kept_until': (string);
  'content'?: (_swarm_v1_AnonymousMount_Content);
}
