import { View } from '../ui/layout.js';

export const ServicesView = () => <View title="Services" />;
