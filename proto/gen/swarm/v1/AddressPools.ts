// Original file: proto/requests.proto


export interface AddressPoolsInput {
  'default_addr_pool'?: (string)[];
  'subnet_size'?: (number);
}

export interface AddressPools {
  'default_addr_pool': (string)[];
  'subnet_size': (number);
}
