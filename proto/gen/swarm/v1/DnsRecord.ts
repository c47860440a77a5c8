// Original file: proto/dns.proto


export interface DnsRecordInput {
  'name'?: (string);
  'type'?: (string);
  'value'?: (string);
  'ttl'?: (number);
  'proxied'?: (boolean);
}

export interface DnsRecord {
  'name': (string);
  'type': (string);
  'value': (string);
  'ttl': (number);
  'proxied': (boolean);
}
