// Original file: proto/dataset.proto

import type { Long } from '@grpc/proto-loader';

export interface DatasetUseInput {
  'service'?: (string);
  'owner'?: (string);
  'stack'?: (string);
  'target'?: (string);
  'node_id'?: (string);
  'node_name'?: (string);
  'is_bound'?: (boolean);
  'is_cache'?: (boolean);
  'is_project_folder'?: (boolean);
  'bound_epoch'?: (number | string | Long);
  'start_epoch'?: (number | string | Long);
  'change_epoch'?: (number | string | Long);
  'served_epoch'?: (number | string | Long);
  'last_write'?: (string);
  'in_use'?: (boolean);
  'opened_epoch'?: (number | string | Long);
  'ready_epoch'?: (number | string | Long);
  'given_up_epoch'?: (number | string | Long);
  'is_owner_guessed'?: (boolean);
}

export interface DatasetUse {
  'service': (string);
  'owner': (string);
  'stack': (string);
  'target': (string);
  'node_id': (string);
  'node_name': (string);
  'is_bound': (boolean);
  'is_cache': (boolean);
  'is_project_folder': (boolean);
  'bound_epoch': (number);
  'start_epoch': (number);
  'change_epoch': (number);
  'served_epoch': (number);
  'last_write': (string);
  'in_use': (boolean);
  'opened_epoch': (number);
  'ready_epoch': (number);
  'given_up_epoch': (number);
  'is_owner_guessed': (boolean);
}
