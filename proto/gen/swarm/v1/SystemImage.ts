// Original file: proto/image.proto

import type { ImageRenewalInput as _swarm_v1_ImageRenewalInput, ImageRenewal as _swarm_v1_ImageRenewal } from '../../swarm/v1/ImageRenewal.js';

export interface SystemImageInput {
  'image'?: (string);
  'pin'?: (string);
  'configs'?: (string)[];
  'checked_at'?: (string);
  'newer_pin'?: (string);
  'is_renewed'?: (boolean);
  'renewal'?: (_swarm_v1_ImageRenewalInput | null);
  'node_pins'?: ({[key: string]: string});
}

export interface SystemImage {
  'image': (string);
  'pin': (string);
  'configs': (string)[];
  'checked_at': (string);
  'newer_pin': (string);
  'is_renewed': (boolean);
  'renewal': (_swarm_v1_ImageRenewal | null);
  'node_pins': ({[key: string]: string});
}
