// Original file: proto/anonymous-volume.proto


// Original file: proto/anonymous-volume.proto

export const _swarm_v1_AnonymousMount_Content = {
  store: 'store',
  store_with_code: 'store_with_code',
  files: 'files',
  snapshot: 'snapshot',
  cache: 'cache',
} as const;

export type _swarm_v1_AnonymousMount_ContentInput =
  | 'store'
  | 0
  | 'store_with_code'
  | 1
  | 'files'
  | 2
  | 'snapshot'
  | 3
  | 'cache'
  | 4

export type _swarm_v1_AnonymousMount_Content = typeof _swarm_v1_AnonymousMount_Content[keyof typeof _swarm_v1_AnonymousMount_Content]

export interface AnonymousMountInput {
  'name'?: (string);
  'target'?: (string);
  'content'?: (_swarm_v1_AnonymousMount_ContentInput);
  '_content'?: "content";
}

export interface AnonymousMount {
  'name': (string);
  'target': (string);
  'content'?: (_swarm_v1_AnonymousMount_Content);
}
