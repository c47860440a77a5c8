// Original file: proto/downtime.proto

import type { AffectedSiteInput as _swarm_v1_AffectedSiteInput, AffectedSite as _swarm_v1_AffectedSite } from '../../swarm/v1/AffectedSite.js';
import type { Long } from '@grpc/proto-loader';

export interface ServiceDowntimeInput {
  'service'?: (string);
  'action'?: (string);
  'kind'?: (string);
  'reason'?: (string);
  'subject'?: (string);
  'remedy'?: (string);
  'stopped_tasks'?: (number);
  'node'?: (string);
  'schedule'?: (string);
  'hold'?: (number | string | Long);
  'has_published_ports'?: (boolean);
  'members'?: (number);
  'sites'?: (_swarm_v1_AffectedSiteInput)[];
  'is_deferred'?: (boolean);
  'is_guessed_store'?: (boolean);
}

export interface ServiceDowntime {
  'service': (string);
  'action': (string);
  'kind': (string);
  'reason': (string);
  'subject': (string);
  'remedy': (string);
  'stopped_tasks': (number);
  'node': (string);
  'schedule': (string);
  'hold': (number);
  'has_published_ports': (boolean);
  'members': (number);
  'sites': (_swarm_v1_AffectedSite)[];
  'is_deferred': (boolean);
  'is_guessed_store': (boolean);
}
