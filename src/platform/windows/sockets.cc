#include "platform/sockets.h"

#include "platform/windows/win32.h"
// The others need that one first.
#include <iphlpapi.h>
#include <mstcpip.h>
#include <wincrypt.h>
// OpenSSL takes back some names of wincrypt.h.
#include <openssl/ssl.h>
#undef interface

#include <algorithm>
#include <array>
#include <cstring>
#include <thread>

#include "base/encoding.h"
#include "base/numbers.h"
#include "base/text.h"
#include "platform/files.h"
#include "platform/router.h"

namespace murmur::platform {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

constexpr std::size_t kPumpBytes = 64U << 10U;
using SharedSocket = std::shared_ptr<const int>;

/// Connects `ours` to a blocking socket, which the threads that use it share. Null if it fails.
SharedSocket far_end_of(StreamSocket& ours) {
  StreamSocket theirs(ours.get_executor());
  error_code error = connect_pair(ours, theirs);
  if (error) { return errno = EMFILE, nullptr; }
  return {new int(static_cast<int>(theirs.release(error))), [](const int* socket) {
            close_socket(*socket);
            delete socket;
          }};
}

/// Returns the end of a pipe whose bytes go on to the socket. A socket itself would not do as a
/// child's output: when a process ends, Windows resets its connections, and drops unread bytes.
File pipe_to(const SharedSocket& socket) {
  auto [from, to] = File::pipe();
  if (!socket || !from) { return {}; }
  std::thread([socket, pipe = std::move(from)] {
    std::string piece(kPumpBytes, '\0');
    for (std::int64_t got = 0; (got = read_some(pipe.descriptor(), piece)) > 0;) {
      if (!send_all(*socket, piece.data(), static_cast<std::size_t>(got))) { break; }
    }
    ::shutdown(static_cast<SOCKET>(*socket), SD_SEND);
  }).detach();
  return std::move(to);
}

/// Returns the end of a pipe that gets the socket's bytes.
File pipe_from(const SharedSocket& socket) {
  auto [from, to] = File::pipe();
  if (!socket || !from) { return {}; }
  std::thread([socket, pipe = std::move(to)] {
    std::string piece(kPumpBytes, '\0');
    // It goes on after the reader has left: closing with unread bytes would reset the connection.
    for (std::int64_t got = 0;
         (got = receive_within(*socket, piece, std::chrono::hours(1))) >= 0;) {
      (void)pipe.write({piece.data(), static_cast<std::size_t>(got)});
    }
  }).detach();
  return std::move(from);
}

error_code listen_on_loopback(tcp::acceptor& acceptor) {
  error_code error;
  acceptor.open(tcp::v4(), error);
  if (!error) { acceptor.bind({asio::ip::address_v4::loopback(), 0}, error); }
  if (!error) { acceptor.listen(asio::socket_base::max_listen_connections, error); }
  return error;
}

PCCERT_CONTEXT add_to(HCERTSTORE store, X509* certificate) {
  unsigned char* bytes = nullptr;
  const int size = std::max(i2d_X509(certificate, &bytes), 0);
  PCCERT_CONTEXT added = nullptr;
  ::CertAddEncodedCertificateToStore(store, X509_ASN_ENCODING, bytes, static_cast<DWORD>(size),
                                     CERT_STORE_ADD_ALWAYS, &added);
  OPENSSL_free(bytes);
  return added;
}

/// Asks Windows for a root that it trusts above the server's certificates, and has OpenSSL check
/// them against that. A list of its roots would not do: it fetches most when it first needs them.
int verify_with_system_root(X509_STORE_CTX* check, void* /*unused*/) {
  HCERTSTORE sent = ::CertOpenStore(CERT_STORE_PROV_MEMORY, 0, 0, 0, nullptr);
  for (int i = 0; i < sk_X509_num(X509_STORE_CTX_get0_untrusted(check)); ++i) {
    ::CertFreeCertificateContext(
        add_to(sent, sk_X509_value(X509_STORE_CTX_get0_untrusted(check), i)));
  }
  PCCERT_CONTEXT own = add_to(sent, X509_STORE_CTX_get0_cert(check));
  CERT_CHAIN_PARA wish{.cbSize = sizeof(wish)};
  PCCERT_CHAIN_CONTEXT found = nullptr;
  if (own != nullptr &&
      ::CertGetCertificateChain(nullptr, own, nullptr, sent, &wish, 0, nullptr, &found) != 0) {
    const CERT_SIMPLE_CHAIN& chain = *found->rgpChain[0];
    const CERT_CONTEXT& top = *chain.rgpElement[chain.cElement - 1]->pCertContext;
    const unsigned char* bytes = top.pbCertEncoded;
    X509* const root = d2i_X509(nullptr, &bytes, static_cast<long>(top.cbCertEncoded));
    // OpenSSL says better what is wrong with a date.
    if ((found->TrustStatus.dwErrorStatus & ~DWORD{CERT_TRUST_IS_NOT_TIME_VALID}) == 0) {
      X509_STORE_add_cert(X509_STORE_CTX_get0_store(check), root);
    }
    X509_free(root);
    ::CertFreeCertificateChain(found);
  }
  ::CertFreeCertificateContext(own);
  ::CertCloseStore(sent, 0);
  return X509_verify_cert(check);
}

/// Calls a function of the IP helper, which says how large its buffer must be.
std::vector<std::uint64_t> fetched(const auto& fetch) {
  std::vector<std::uint64_t> buffer;
  ULONG size = 1U << 15U;
  for (int tries = 0; tries < 4; ++tries) {
    buffer.resize(size / sizeof(std::uint64_t) + 1);
    if (fetch(buffer.data(), &size) == NO_ERROR) { return buffer; }
  }
  return {};
}

}  // namespace

bool is_too_long_for_place(const std::string& /*place*/) { return false; }

LocalAddress local_address(const std::string& place) {
  const Result<std::string> text = read_private_file(place, 1024);
  std::string_view rest = text ? *text : std::string_view();
  const auto port = take_leading<std::uint16_t>(rest);
  if (!port) { return {make_error_code(boost::system::errc::no_such_file_or_directory)}; }
  return {{}, tcp::endpoint(asio::ip::address_v4::loopback(), *port), std::string(trimmed(rest))};
}

std::string loose_place(const std::string& name) {
  std::error_code ignored;  // listening then fails
  return (std::filesystem::temp_directory_path(ignored) / name).string();
}

error_code listen_local(StreamAcceptor& acceptor, const std::string& place) {
  tcp::acceptor listener(acceptor.get_executor());
  if (const error_code error = listen_on_loopback(listener)) { return error; }
  const bool is_noted =
      write_private_file(place, std::to_string(listener.local_endpoint().port())).has_value();
  if (!is_noted) { return asio::error::access_denied; }
  acceptor = std::move(listener);
  return {};
}

bool is_own_user(int socket) {
  // Wine does not say whose a connection is, so there nothing can be checked.
  if (::GetProcAddress(::GetModuleHandleW(L"ntdll.dll"), "wine_get_version") != nullptr) {
    return true;
  }
  std::array<sockaddr_in, 2> ends{};
  int size = sizeof(sockaddr_in);
  ::getsockname(static_cast<SOCKET>(socket), reinterpret_cast<sockaddr*>(ends.data()), &size);
  ::getpeername(static_cast<SOCKET>(socket), reinterpret_cast<sockaddr*>(&ends[1]), &size);
  const auto& [ours, theirs] = ends;
  const std::vector<std::uint64_t> buffer = fetched([](void* into, ULONG* bytes) {
    return ::GetExtendedTcpTable(into, bytes, FALSE, AF_INET, TCP_TABLE_OWNER_PID_ALL, 0);
  });
  if (buffer.empty()) { return false; }
  const auto* const table = reinterpret_cast<const MIB_TCPTABLE_OWNER_PID*>(buffer.data());
  const std::span rows(&table->table[0], table->dwNumEntries);

  for (const MIB_TCPROW_OWNER_PID& row : rows) {
    // A connection that is not accepted yet may have no process, but its listener has.
    const bool is_their_end =
        row.dwLocalAddr == theirs.sin_addr.s_addr && row.dwLocalPort == theirs.sin_port &&
        (row.dwState == MIB_TCP_STATE_LISTEN || row.dwRemotePort == ours.sin_port);
    if (!is_their_end || row.dwOwningPid == 0) { continue; }
    const Handle process =
        owned(::OpenProcess(PROCESS_QUERY_LIMITED_INFORMATION, FALSE, row.dwOwningPid));
    return process && user_of(process.get()) == user_of(::GetCurrentProcess());
  }
  return false;
}

error_code connect_pair(StreamSocket& one, StreamSocket& other) {
  tcp::acceptor listener(one.get_executor());
  tcp::socket first(one.get_executor());
  tcp::socket second(one.get_executor());
  tcp::endpoint caller;
  error_code error = listen_on_loopback(listener);
  if (!error) { first.connect(listener.local_endpoint(), error); }
  if (!error) { listener.accept(second, caller, error); }
  if (!error && caller != first.local_endpoint()) {
    error = asio::error::access_denied;
  }  // a stranger
  if (error) { return error; }
  first.set_option(tcp::no_delay(true), error);
  second.set_option(tcp::no_delay(true), error);
  one = std::move(first);
  other = std::move(second);
  return {};
}

File connect_output(Readable& ours) { return pipe_to(far_end_of(ours)); }

std::pair<File, File> connect_channel(StreamSocket& ours) {
  const SharedSocket theirs = far_end_of(ours);
  return {pipe_from(theirs), pipe_to(theirs)};
}

bool watch_end(const Child& child, Readable& ours) {
  SharedSocket alive = far_end_of(ours);
  Handle process = owned(::OpenProcess(SYNCHRONIZE, FALSE, static_cast<DWORD>(child.id())));
  if (!alive || !process) { return false; }
  std::thread([alive = std::move(alive), process = std::move(process)] {
    ::WaitForSingleObject(process.get(), INFINITE);
  }).detach();
  return true;
}

std::vector<InterfaceAddress> interface_addresses() {
  const std::vector<std::uint64_t> buffer = fetched([](void* into, ULONG* bytes) {
    constexpr ULONG kLittle =
        GAA_FLAG_SKIP_ANYCAST | GAA_FLAG_SKIP_MULTICAST | GAA_FLAG_SKIP_DNS_SERVER;
    return ::GetAdaptersAddresses(AF_UNSPEC, kLittle, nullptr,
                                  static_cast<IP_ADAPTER_ADDRESSES*>(into), bytes);
  });
  std::vector<InterfaceAddress> found;
  const auto* adapter =
      buffer.empty() ? nullptr : reinterpret_cast<const IP_ADAPTER_ADDRESSES*>(buffer.data());
  for (; adapter != nullptr; adapter = adapter->Next) {
    const IFTYPE type = adapter->IfType;
    if (adapter->OperStatus != IfOperStatusUp || type == IF_TYPE_SOFTWARE_LOOPBACK) { continue; }
    for (const auto* each = adapter->FirstUnicastAddress; each != nullptr; each = each->Next) {
      asio::ip::udp::endpoint endpoint;
      std::memcpy(
          endpoint.data(), each->Address.lpSockaddr,
          std::min(endpoint.capacity(), static_cast<std::size_t>(each->Address.iSockaddrLength)));
      found.push_back(
          {.address = endpoint.address(),
           .interface = narrow(adapter->FriendlyName),
           .index = endpoint.address().is_v4() ? adapter->IfIndex : adapter->Ipv6IfIndex,
           .prefix_bits = each->OnLinkPrefixLength,
           .is_tunnel =
               type == IF_TYPE_TUNNEL || type == IF_TYPE_PPP || type == IF_TYPE_PROP_VIRTUAL});
    }
  }
  return found;
}

Router router_behind(const std::string& /*interface_name*/, unsigned interface_index) {
  const auto routes = fetched([](void* into, ULONG* bytes) {
    return ::GetIpForwardTable(static_cast<MIB_IPFORWARDTABLE*>(into), bytes, TRUE);
  });
  const auto neighbours = fetched([](void* into, ULONG* bytes) {
    return ::GetIpNetTable(static_cast<MIB_IPNETTABLE*>(into), bytes, FALSE);
  });
  Router router;
  if (routes.empty()) { return router; }
  const auto* const ways = reinterpret_cast<const MIB_IPFORWARDTABLE*>(routes.data());
  for (const MIB_IPFORWARDROW& row : std::span(&ways->table[0], ways->dwNumEntries)) {
    if (row.dwForwardIfIndex != interface_index || row.dwForwardDest != 0) { continue; }
    router.address = row.dwForwardNextHop;
  }
  if (neighbours.empty()) { return router; }
  const auto* const known = reinterpret_cast<const MIB_IPNETTABLE*>(neighbours.data());
  for (const MIB_IPNETROW& row : std::span(&known->table[0], known->dwNumEntries)) {
    const bool is_it = row.dwIndex == interface_index && row.dwAddr == router.address;
    if (!is_it || row.dwType == MIB_IPNET_TYPE_INVALID) { continue; }
    router.hardware = to_hex({reinterpret_cast<const char*>(&row.bPhysAddr[0]), row.dwPhysAddrLen});
  }
  return router;
}

void ignore_refusals(asio::ip::udp::socket& socket) {
  constexpr DWORD kReportRefusals = _WSAIOW(IOC_VENDOR, 12);  // SIO_UDP_CONNRESET
  BOOL wanted = FALSE;
  DWORD unused = 0;
  ::WSAIoctl(socket.native_handle(), kReportRefusals, &wanted, sizeof(wanted), nullptr, 0, &unused,
             nullptr, nullptr);
}

// OpenSSL's own folder is not used: any user could create it here.
bool trust_system_authorities(SSL_CTX* context) {
  const std::string file = variable("SSL_CERT_FILE");
  const std::string folder = variable("SSL_CERT_DIR");
  if (!file.empty() || !folder.empty()) {
    return SSL_CTX_load_verify_locations(context, file.empty() ? nullptr : file.c_str(),
                                         folder.empty() ? nullptr : folder.c_str()) == 1;
  }
  SSL_CTX_set_cert_verify_callback(context, verify_with_system_root, nullptr);
  return true;
}

}  // namespace murmur::platform
