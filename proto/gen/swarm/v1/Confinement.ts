// Original file: proto/objects.proto


export interface ConfinementInput {
  'holder'?: (string);
  'volumes'?: (string)[];
  'stacks'?: (string)[];
  'inherited_volumes'?: (string)[];
  'routes'?: (string)[];
  'shares'?: (string)[];
}

export interface Confinement {
  'holder': (string);
  'volumes': (string)[];
  'stacks': (string)[];
  'inherited_volumes': (string)[];
  'routes': (string)[];
  'shares': (string)[];
}
