// Original file: proto/requests.proto


export interface StackSelectorInput {
  'name'?: (string);
  'service_names'?: (string)[];
}

export interface StackSelector {
  'name': (string);
  'service_names': (string)[];
}
