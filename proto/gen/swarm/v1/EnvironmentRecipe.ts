// Original file: proto/variable.proto


export interface EnvironmentRecipeInput {
  'templates'?: ({[key: string]: string});
  'inherited'?: (string)[];
  'env_files'?: (string)[];
  'local_keys'?: ({[key: string]: string});
  'local_variables'?: (string)[];
}

export interface EnvironmentRecipe {
  'templates': ({[key: string]: string});
  'inherited': (string)[];
  'env_files': (string)[];
  'local_keys': ({[key: string]: string});
  'local_variables': (string)[];
}
