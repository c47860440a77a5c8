// Original file: proto/control.proto


export interface AddressPoolsInput {
  'default_addr_pool'?: (string)[];
  'subnet_size'?: (number);
}

export interface AddressPools {
  'default_addr_pool': (string)[];
  'subnet_size': (number);
}
