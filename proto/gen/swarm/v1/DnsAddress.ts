// Original file: proto/dns.proto


export interface DnsAddressInput {
  'address'?: (string);
  'is_published'?: (boolean);
  'failing_since'?: (string);
  'lapses'?: (number);
  'lapsed_at'?: (string);
  'cached_until'?: (string);
}

export interface DnsAddress {
  'address': (string);
  'is_published': (boolean);
  'failing_since': (string);
  'lapses': (number);
  'lapsed_at': (string);
  'cached_until': (string);
}
