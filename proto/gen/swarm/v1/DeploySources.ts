// Original file: proto/revision.proto


export interface DeploySourcesInput {
  'files'?: (string)[];
  'variables'?: (string)[];
  'absent'?: (string)[];
}

export interface DeploySources {
  'files': (string)[];
  'variables': (string)[];
  'absent': (string)[];
}
