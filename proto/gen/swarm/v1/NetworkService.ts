// Original file: proto/dispatcher.proto


export interface NetworkServiceInput {
  'key'?: (string);
  'network_id'?: (string);
  'service_id'?: (string);
  'name'?: (string);
  'aliases'?: (string)[];
  'virtual_ip'?: (string);
  'sticky'?: (boolean);
  'checked_by_name'?: (boolean);
  'stack'?: (string);
  'slot_hostname'?: (string);
}

export interface NetworkService {
  'key': (string);
  'network_id': (string);
  'service_id': (string);
  'name': (string);
  'aliases': (string)[];
  'virtual_ip': (string);
  'sticky': (boolean);
  'checked_by_name': (boolean);
  'stack': (string);
  'slot_hostname': (string);
}
