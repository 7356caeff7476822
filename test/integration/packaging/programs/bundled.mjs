import * as api from 'grovekeeper-client';

export default api;
