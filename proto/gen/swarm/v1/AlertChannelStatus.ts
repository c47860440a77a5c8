// Original file: proto/channel.proto

import type { NoticeInput as _swarm_v1_NoticeInput, Notice as _swarm_v1_Notice } from '../../swarm/v1/Notice.js';
import type { Long } from '@grpc/proto-loader';

export interface AlertChannelStatusInput {
  'delivered_at'?: (string);
  'failure'?: (string);
  'failing_since'?: (string);
  'stopped'?: (boolean);
  'lost'?: (number | string | Long);
  'firing'?: (_swarm_v1_NoticeInput)[];
  'known_deploys'?: (string)[];
}

export interface AlertChannelStatus {
  'delivered_at': (string);
  'failure': (string);
  'failing_since': (string);
  'stopped': (boolean);
  'lost': (number);
  'firing': (_swarm_v1_Notice)[];
  'known_deploys': (string)[];
}
