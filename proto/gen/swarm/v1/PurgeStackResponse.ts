// Original file: proto/release.proto


export interface PurgeStackResponseInput {
  'held_volumes'?: ({[key: string]: string});
}

export interface PurgeStackResponse {
  'held_volumes': ({[key: string]: string});
}
