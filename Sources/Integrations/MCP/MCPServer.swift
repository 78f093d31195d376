// The Model Context Protocol over stateless HTTP.
