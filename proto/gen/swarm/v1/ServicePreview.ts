// Original file: proto/requests.proto

import type { Long } from '@grpc/proto-loader';

export interface ServicePreviewInput {
  'name'?: (string);
  'created_tasks'?: (number | string | Long);
  'restarted_task_ids'?: (string)[];
  'stopped_tasks'?: (number | string | Long);
  'unplaced_tasks'?: (number | string | Long);
  'unplaced_reason'?: (string);
  'stopped_first_tasks'?: (number | string | Long);
  'moved_task_ids'?: (string)[];
}

export interface ServicePreview {
  'name': (string);
  'created_tasks': (number);
  'restarted_task_ids': (string)[];
  'stopped_tasks': (number);
  'unplaced_tasks': (number);
  'unplaced_reason': (string);
  'stopped_first_tasks': (number);
  'moved_task_ids': (string)[];
}
