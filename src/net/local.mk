# Connections: links, TLS, proxies, name resolution, and the HTTP server.

libnet_a_SOURCES += \
	src/net/address_map.c src/net/address_map.h \
	src/net/http_server.c src/net/http_server.h \
	src/net/link.c src/net/link.h \
	src/net/link_connect.c \
	src/net/link_greeting.c \
	src/net/link_io.c \
	src/net/link_own.c \
	src/net/link_pending.c \
	src/net/link_private.h \
	src/net/link_proxy.c \
	src/net/link_route.c src/net/link_route.h \
	src/net/listens.c src/net/listens.h \
	src/net/local_socket.c src/net/local_socket.h \
	src/net/resolver.c src/net/resolver.h \
	src/net/socks.c src/net/socks.h \
	src/net/stream.c src/net/stream.h \
	src/net/tail.c src/net/tail.h \
	src/net/tls.c src/net/tls.h \
	src/net/tls_trust.c src/net/tls_trust.h

libruntime_a_SOURCES += \
	src/net/network.c src/net/network.h
