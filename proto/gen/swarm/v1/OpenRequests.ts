// Original file: proto/dispatcher.proto


export interface OpenRequestsInput {
  'task_ids'?: (string)[];
  'long_task_ids'?: (string)[];
  'cut_task_ids'?: (string)[];
}

export interface OpenRequests {
  'task_ids': (string)[];
  'long_task_ids': (string)[];
  'cut_task_ids': (string)[];
}
