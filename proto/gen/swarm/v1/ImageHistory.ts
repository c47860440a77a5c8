// Original file: proto/dataset.proto

import type { OpenedDirectoryInput as _swarm_v1_OpenedDirectoryInput, OpenedDirectory as _swarm_v1_OpenedDirectory } from '../../swarm/v1/OpenedDirectory.js';

export interface ImageHistoryInput {
  'service'?: (string);
  'service_id'?: (string);
  'stack'?: (string);
  'images'?: (string)[];
  'last_image'?: (string);
  'starting_image'?: (string);
  'directories'?: (_swarm_v1_OpenedDirectoryInput)[];
  'left_directories'?: (_swarm_v1_OpenedDirectoryInput)[];
}

export interface ImageHistory {
  'service': (string);
  'service_id': (string);
  'stack': (string);
  'images': (string)[];
  'last_image': (string);
  'starting_image': (string);
  'directories': (_swarm_v1_OpenedDirectory)[];
  'left_directories': (_swarm_v1_OpenedDirectory)[];
}
