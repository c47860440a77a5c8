// Original file: proto/objects.proto


// Original file: proto/objects.proto

export const _swarm_v1_Reboot_State = {
  preparing: 'preparing',
  prepared: 'prepared',
  booted: 'booted',
} as const;

export type _swarm_v1_Reboot_StateInput =
  | 'preparing'
  | 0
  | 'prepared'
  | 1
  | 'booted'
  | 2

export type _swarm_v1_Reboot_State = typeof _swarm_v1_Reboot_State[keyof typeof _swarm_v1_Reboot_State]

export interface RebootInput {
  'state'?: (_swarm_v1_Reboot_StateInput);
  'waits_for'?: (string);
  'until'?: (string);
  'boot_id'?: (string);
  'services'?: ({[key: string]: number});
  'had_proxy'?: (boolean);
  'force'?: (boolean);
  '_force'?: "force";
}

export interface Reboot {
  'state': (_swarm_v1_Reboot_State);
  'waits_for': (string);
  'until': (string);
  'boot_id': (string);
  'services': ({[key: string]: number});
  'had_proxy': (boolean);
  'force'?: (boolean);
}
