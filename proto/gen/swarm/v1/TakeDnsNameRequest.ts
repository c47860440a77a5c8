// Original file: proto/dns.proto


export interface TakeDnsNameRequestInput {
  'name'?: (string);
  'plan'?: (string);
}

export interface TakeDnsNameRequest {
  'name': (string);
  'plan': (string);
}
