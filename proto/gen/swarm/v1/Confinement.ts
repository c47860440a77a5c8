// Original file: proto/objects.proto


export interface ConfinementInput {
  'holder'?: (string);
  'volumes'?: (string)[];
}

export interface Confinement {
  'holder': (string);
  'volumes': (string)[];
}
