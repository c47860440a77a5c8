// Original file: proto/anonymous-volume.proto

import type { _swarm_v1_AnonymousMount_ContentInput, _swarm_v1_AnonymousMount_Content } from '../../swarm/v1/AnonymousMount.js';
import type { Long } from '@grpc/proto-loader';

export interface AnonymousOwnerInput {
  'service'?: (string);
  'slot'?: (number | string | Long);
  'target'?: (string);
  'content'?: (_swarm_v1_AnonymousMount_ContentInput);
  'image'?: (string);
  'is_left'?: (boolean);
  'docker_semantics'?: (boolean);
  'unused_since'?: (string);
  'stack'?: (string);
  '_content'?: "content";
  '_image'?: "image";
  '_is_left'?: "is_left";
  '_docker_semantics'?: "docker_semantics";
  '_unused_since'?: "unused_since";
  '_stack'?: "stack";
}

export interface AnonymousOwner {
  'service': (string);
  'slot': (number);
  'target': (string);
  'content'?: (_swarm_v1_AnonymousMount_Content);
  'image'?: (string);
  'is_left'?: (boolean);
  'docker_semantics'?: (boolean);
  'unused_since'?: (string);
  'stack'?: (string);
}
